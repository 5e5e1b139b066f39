"""The parts of scripts/compare, scripts/comparison and scripts/benchmarks."""
