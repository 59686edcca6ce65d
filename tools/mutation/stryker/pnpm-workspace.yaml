# An install of its own, so that CI does not download Stryker and Babel.
packages: []
