type Web::Port = Integer[80, 443]
