base::admins: [eve]
store::size: 20
