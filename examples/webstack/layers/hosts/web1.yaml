# The manifest removes the shop `posters` on hosts that have their own layer.
gateway:
  workers: 16
  headers:
    X-Host: web1
shops:
  books:
    moved_to: https://books.example.net/
