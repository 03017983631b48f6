# Makes an interrupted pg_rewind repeatable. It creates and deletes files only in the staging directory. Through the hard
# links, it overwrites blocks and files that another run from the same fork overwrites too. That run only needs the
# original control file and WAL, and must not trust appended blocks.
# $state/.rewind holds the fork, and $state/.sizes the original sizes of the relation files.

relation_sizes() {
  local link
  for link in "${!places[@]}"; do
    database_tree "$link" -type f -regex '.*/[0-9]+(\.[0-9]+)?' -regex '\./(base|global|PG_[^/]*)/.*' -printf "%s $link/%P\n" || return
  done
}

# Replaces the hard links to the control file and to the WAL around the fork with copies. All WAL could be too large.
copy_rewind_inputs() {
  local file name segment files=(global/pg_control)
  for file in "$DATA"/pg_wal/????????.history; do [ ! -e "$file" ] || files+=("pg_wal/${file##*/}"); done
  for ((segment = $(last_segment); segment > 0 && segment >= fork / segment_size - 1; segment--)); do
    name=pg_wal/$(wal_name "$own_timelines" "$segment")
    [[ ! -e $DATA/$name || $source_files$'\n' != *"|$name"$'\n'* ]] || files+=("$name")
  done
  for file in "${files[@]}"; do
    as_postgres cp --reflink=auto --remove-destination "$DATA/$file" "$DATA/.rejoin-new/$file" || return
  done
}

record_rewind() {
  local sizes
  sizes=$(relation_sizes) && write_file "$state/.sizes" "$sizes" && write_file "$state/.rewind" "$fork"
}

undo_partial_rewind() {
  local size file segment
  relation_sizes | awk 'NR == FNR { size[$2] = $1; next } $2 in size && $1 > size[$2] { print size[$2], $2 }' "$state/.sizes" - |
    while read -r size file; do as_postgres truncate -s "$size" "$DATA/$file"; done
  # pg_rewind empties a segment before it copies it. Before the fork, both servers have the same content.
  for file in $(database_entries pg_wal "${places[pg_wal]}" -regex '.*/[0-9A-F]{24}' -size "-${segment_size}c" -printf '%f\n'); do
    segment=$(((16#${file:8:8} << 32) / segment_size + 16#${file:16:8}))
    if ((segment < fork / segment_size)) && [ "$file" = "$(wal_name "$their_timelines" "$segment")" ] && fetch_segment "$segment" "$segment_size"; then
      install_segment "$file"
    else
      remove "$DATA/pg_wal/$file"
    fi
  done
}
