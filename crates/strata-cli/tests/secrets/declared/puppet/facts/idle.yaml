role: idle
