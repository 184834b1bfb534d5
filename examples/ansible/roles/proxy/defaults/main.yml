proxy_scheme: http
proxy_port: 8080
proxy_url: "{{ proxy_scheme }}://{{ domain }}:{{ proxy_port }}"
