/**
 * Rewrites package.json for publishing. In the workspace, exports point to the sources; in the tarball, they point to
 * the files that tools/workspace/library.mjs builds.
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
      // Some libraries read the KafkaJS version from package.json.
      ...Object.entries(manifest.exports).filter(([name]) => name === './package.json'),
      ...entries.map(([name, entry]) => [
        name,
        {
          // Node 20.19+ and Bun use the ES modules for both `import` and `require`, so each class is loaded only once.
          'module-sync': filesOf('esm', entry),
          bun: filesOf('esm', entry),
          import: filesOf('esm', entry),
          default: filesOf('cjs', entry),
        },
      ]),
    ]),
    // For TypeScript versions and module resolution modes that ignore `exports`.
    typesVersions: {
      '*': Object.fromEntries(
        entries
          .filter(([name]) => name !== '.')
          .map(([name, entry]) => [name.slice('./'.length), [filesOf('cjs', entry).types]]),
      ),
    },
  }
}

/** Turns third-party versions into caret ranges so that installers can deduplicate them. Ottla packages stay pinned. */
function withRanges(dependencies = {}) {
  return Object.fromEntries(
    Object.entries(dependencies).map(([name, version]) => [
      name,
      /^\d/.test(version) && !name.startsWith('@ottla/') ? `^${version}` : version,
    ]),
  )
}

module.exports = { hooks: { beforePacking } }
