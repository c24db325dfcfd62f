/**
 * What package.json says when a package is packed. In the workspace its exports lead to the sources; whoever installs it
 * gets the files that tools/workspace/library.mjs makes.
 */
function beforePacking(manifest) {
  const { devDependencies: _development, scripts: _scripts, ...published } = manifest
  published.dependencies = withRanges(manifest.dependencies)
  const entries = Object.entries(manifest.exports ?? {}).filter(([, { source }]) => source !== undefined)
  if (entries.length === 0) return published
  const filesOf = (format, { types, default: module }) => ({
    types: types.replace('./dist/', `./dist/${format}/`),
    default: module.replace('./dist/', `./dist/${format}/`),
  })
  const main = filesOf('cjs', manifest.exports['.'])
  return {
    ...published,
    main: main.default,
    types: main.types,
    exports: Object.fromEntries([
      // Libraries read the version of KafkaJS from there.
      ...Object.entries(manifest.exports).filter(([name]) => name === './package.json'),
      ...entries.map(([name, entry]) => [
        name,
        {
          // Taken for `import` and `require` alike by Node from 20.19 on, and by Bun: one copy of every class.
          'module-sync': filesOf('esm', entry),
          bun: filesOf('esm', entry),
          import: filesOf('esm', entry),
          default: filesOf('cjs', entry),
        },
      ]),
    ]),
    // For versions and settings of TypeScript that do not read `exports`.
    typesVersions: {
      '*': Object.fromEntries(
        entries
          .filter(([name]) => name !== '.')
          .map(([name, entry]) => [name.slice('./'.length), [filesOf('cjs', entry).types]]),
      ),
    },
  }
}

/** Packages of others in any version that fits, so that a project need not have them twice. Ours are released together. */
function withRanges(dependencies = {}) {
  return Object.fromEntries(
    Object.entries(dependencies).map(([name, version]) => [
      name,
      /^\d/.test(version) && !name.startsWith('@ottla/') ? `^${version}` : version,
    ]),
  )
}

module.exports = { hooks: { beforePacking } }
