function app::conceal($text) {
  Sensitive($text)
}
