module strata/benches/peers/goccy

go 1.27

require github.com/goccy/go-yaml v1.19.2
