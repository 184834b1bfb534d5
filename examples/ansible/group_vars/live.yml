domain: example.com
proxy_scheme: https
proxy_port: 443
