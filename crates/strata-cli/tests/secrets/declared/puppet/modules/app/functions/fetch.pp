function app::fetch() {
  lookup('app::of_function')
}
