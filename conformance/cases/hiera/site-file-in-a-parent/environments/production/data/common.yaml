motd: "I am %{facts.role}"
