ntp::server: time.example.com
