function web::workers(Integer $cores) {
  $cores * 4
}
