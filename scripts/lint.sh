# shellcheck shell=bash
# Runs the linters. Sourced; needs say.sh, packages.sh, node.sh, REPO and SCRIPTS.

# Prints every shell script except the generated Maven wrapper, separated by NUL. A script declares its shell in a shebang
# or a ShellCheck directive.
shell_scripts() {
  grep -rlIE --null '^(#!.*[/ ](ba)?sh|# shellcheck shell=bash)$' --exclude-dir={target,node_modules} --exclude='*.md' \
    failover .ci docs modules scripts webapp
}

# Runs ShellCheck and ESLint. ESLint is installed separately, so that building the product does not download it.
run_linters() {
  local tools=$REPO/target/lint source=$REPO/webapp/src/test/lint log=$REPO/.failover/logs/lint.log status=0
  find_node
  need "The shell script check" shellcheck
  mkdir -p "$tools"
  cp "$source"/{package.json,package-lock.json,.npmrc,eslint.config.js} "$tools"
  if ! cmp -s "$source/package-lock.json" "$tools/node_modules/.installed"; then
    progress "Installing ESLint" "$log" npm --prefix "$tools" ci --prefer-offline || explain_failure "$log"
    cp "$source/package-lock.json" "$tools/node_modules/.installed"
  fi
  "$REPO/modules/failover/src/main/rejoin/assemble.sh" "$tools"
  (cd "$REPO" && shell_scripts | xargs -0 shellcheck --external-sources --source-path="$SCRIPTS" "$tools/rejoin.sh") || status=1
  (cd "$REPO" && "$tools/node_modules/.bin/eslint" --config "$tools/eslint.config.js" --max-warnings 0 webapp/src) || status=1
  [ "$status" = 0 ] || die "Fix the findings above, then run ./failover test --lint."
  echo "ShellCheck and ESLint found no problems."
}
