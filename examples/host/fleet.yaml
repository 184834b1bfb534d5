audience: fleet
