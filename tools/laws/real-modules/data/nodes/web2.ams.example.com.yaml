# This host tries the next release of the shop.
profile::web::weight: 10
profile::web::sites:
  shop: {backend: 9081}
