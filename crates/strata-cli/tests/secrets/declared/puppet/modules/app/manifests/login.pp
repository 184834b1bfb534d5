define app::login ($phrase, $room) {
  file { "/login/${title}": content => Sensitive($phrase), owner => $room }
}
