# The values themselves describe this stage: the overlay changes nothing.
{}
