<?xml version="1.0" encoding="UTF-8"?>
<!-- Run files: SQLite databases whose application_id is "Fltl" (labs/engine/record/run_file.h). -->
<mime-info xmlns="http://www.freedesktop.org/standards/shared-mime-info">
  <mime-type type="application/x-faultline-run">
    <comment>Faultline run</comment>
    <sub-class-of type="application/vnd.sqlite3"/>
    <icon name="faultline"/>
    <magic priority="80">
      <match type="string" offset="0" value="SQLite format 3\0">
        <match type="string" offset="68" value="Fltl"/>
      </match>
    </magic>
    <glob pattern="*.run"/>
  </mime-type>
</mime-info>
