# Runs a command daily. The minute differs between hosts, to spread the load.
define profile::job (String[1] $command, Integer[0, 23] $hour = 3, Optional[String[1]] $user = undef) {
  $time = sprintf('%02d:%02d', $hour, fqdn_rand(60, $title))

  systemd::timer { "${title}.timer":
    active          => true,
    enable          => true,
    service_content => epp('profile/job.service.epp', { 'job' => $title, 'command' => $command, 'user' => $user }),
    timer_content   => @("UNIT"),
      [Timer]
      OnCalendar=${time}

      [Install]
      WantedBy=timers.target
      | UNIT
  }
}
