"""The parts of scripts/manual."""
