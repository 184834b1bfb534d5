greeting: Hello
# A real site keeps this in a layer with `decrypt: sops`.
database_password: only-an-example
