module record

go 1.27

// The versions that CCM uses.
require (
	dario.cat/mergo v1.0.2
	github.com/Masterminds/sprig/v3 v3.3.0
	github.com/spf13/cast v1.10.0
)
