const { existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs')
const { join } = require('node:path')

const LEGAL_FILES = ['LICENSE', 'NOTICE']
const KAFKAJS_ENTRY_NAMES = ['./index', './types/index', './types/index.js']

/**
 * Rewrites package.json for publishing. In the workspace, exports point to the sources; in the tarball, they point to
 * the files that tools/workspace/library.mjs builds.
 */
function beforePacking(manifest, folder) {
  const { devDependencies: _development, scripts: _scripts, prebundled, facade, ...published } = manifest
  published.dependencies = withRanges(manifest.dependencies)
  for (const name of prebundled?.dependencies ?? []) delete published.dependencies[name]
  if (process.env.OTTLA_PACK_PEERS) turnIntoPeers(published)
  copyLegalFiles(folder)
  published.files = manifest.files && [...manifest.files, ...LEGAL_FILES]
  // The publish command compares this field with the commit that is checked out.
  if (process.env.OTTLA_GIT_HEAD) published.gitHead = process.env.OTTLA_GIT_HEAD
  const entries = Object.entries(manifest.exports ?? {}).filter(([, { source }]) => source !== undefined)
  if (entries.length === 0) return published
  const filesOf = (format, { types, default: module }) => ({
    types: types.replace('./dist/', `./dist/${format}/`),
    default: module.replace('./dist/', `./dist/${format}/`),
  })
  // Bundlers (`module`) and Bun never get dist/cached, which reads its script from the disk and needs V8.
  const hasCached = manifest.files?.includes('dist/cached')
  const nodeFilesOf = (entry) => ({
    ...filesOf('esm', entry),
    ...(hasCached && { default: filesOf('cached', entry).default }),
  })
  const conditionsOf = (entry) =>
    facade !== undefined && entry.source === manifest.exports['.'].source
      ? {
          // A bundle in the format of an ES module cannot `require` Node's modules, so it does without the facade.
          module: { import: filesOf('esm', entry) },
          import: { ...filesOf('esm', entry), default: './dist/esm/node.js' },
          default: filesOf('cjs', entry),
        }
      : {
          ...(hasCached && { module: filesOf('esm', entry), bun: filesOf('esm', entry) }),
          // Node.js and Bun use the ES modules for both `import` and `require`, so each class is loaded only once.
          'module-sync': nodeFilesOf(entry),
          bun: filesOf('esm', entry),
          import: nodeFilesOf(entry),
          default: filesOf('cjs', entry),
        }
  // KafkaJS has no `exports`, so applications name its entry and its types in several ways.
  if (facade !== undefined) for (const name of KAFKAJS_ENTRY_NAMES) entries.push([name, manifest.exports['.']])
  const subpaths = entries.filter(([name]) => name !== '.')
  // A library may have only subpath exports.
  const main = manifest.exports['.'] && filesOf('cjs', manifest.exports['.'])
  return {
    ...published,
    main: main?.default,
    types: main?.types,
    exports: Object.fromEntries([
      // Some libraries read the KafkaJS version from package.json.
      ...Object.entries(manifest.exports).filter(([name]) => name === './package.json'),
      ...entries.map(([name, entry]) => [name, conditionsOf(entry)]),
      // The CommonJS builds require each other's subpaths by these names, which also resolve without `exports`.
      ...subpaths.map(([, entry]) => [filesOf('cjs', entry).default, conditionsOf(entry)]),
    ]),
    // For TypeScript versions and module resolution modes that ignore `exports`.
    typesVersions: {
      '*': Object.fromEntries(
        subpaths.map(([name, entry]) => [name.slice('./'.length), [filesOf('cjs', entry).types]]),
      ),
    },
  }
}

/**
 * For add.mjs: pnpm, Yarn and Bun look for a dependency in their registry even if the project has its tarball, but they
 * take an optional peer from the project.
 */
function turnIntoPeers(manifest) {
  for (const name of Object.keys(manifest.dependencies).filter((one) => one.startsWith('@ottla/'))) {
    delete manifest.dependencies[name]
    manifest.peerDependencies = { ...manifest.peerDependencies, [name]: '*' }
    manifest.peerDependenciesMeta = { ...manifest.peerDependenciesMeta, [name]: { optional: true } }
  }
}

/**
 * Copies LICENSE and NOTICE into a package, where git ignores them. pnpm never adds NOTICE by itself, and it omits
 * LICENSE if the name of another file contains that word, as the apps' third-party-licenses.txt does.
 */
function copyLegalFiles(folder) {
  for (const name of LEGAL_FILES) {
    const text = readFileSync(join(__dirname, name))
    const copy = join(folder, name)
    if (existsSync(copy) && readFileSync(copy).equals(text)) continue
    // The rename keeps a half-written file out of a tarball that another process is packing.
    writeFileSync(`${copy}.${process.pid}`, text)
    renameSync(`${copy}.${process.pid}`, copy)
  }
}

/** Turns third-party versions into caret ranges so that installers can deduplicate them. Ottla packages stay pinned. */
function withRanges(dependencies = {}) {
  return Object.fromEntries(
    // pnpm resolves the versions in a varying order. Sorting makes the same sources give the same tarball.
    Object.entries(dependencies)
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, version]) => [name, /^\d/.test(version) && !name.startsWith('@ottla/') ? `^${version}` : version]),
  )
}

module.exports = { hooks: { beforePacking } }
