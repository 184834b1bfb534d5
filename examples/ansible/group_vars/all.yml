domain: test.example.com
workers: "{{ ansible_processor_vcpus * 2 }}"
