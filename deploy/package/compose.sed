# Makes the packages' compose.yaml from the repository's; run it with sed -E. A package has no sources, so the user names an image.

# Nothing is built, and the image may come from a registry.
/^    build:/,/^    [a-z]/{
    /^    build:|^      /d
}
/^ +pull_policy:/d
s/\$\{HEARSAY_IMAGE:-hearsay\}/${HEARSAY_IMAGE:?set it to an image of Hearsay. To build one, see share\/doc\/hearsay\/deploy\/README.md}/

# The comments.
s/ From the repository's root:$/ In this directory:/
s/docker compose -f deploy\/compose\/compose.yaml/docker compose/
s/^(#   )(docker compose up) --build$/\1export HEARSAY_IMAGE=hearsay\n\1\2/
s/^# Optional variables,/# Variables,/
s/^(#   HEARSAY_IMAGE +).*/\1required: an image of Hearsay, on this host or in a registry/
s/ In `up`, only this service builds.*| It builds the image if.*//
