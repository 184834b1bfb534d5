/* The program never unwinds, so it does not need 1.2 MB of tables that say how. */
SECTIONS { /DISCARD/ : { *(.eh_frame .gcc_except_table .gcc_except_table.*) } } INSERT BEFORE .text;
