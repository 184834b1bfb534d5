base::shell: bash
