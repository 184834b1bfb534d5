class app::inner ($phrase) {
  file { '/inner': content => Sensitive($phrase) }
}
