/**
 * Bundles the `ottla` program: `dist/ottla.js` (the commands), `dist/broker/script.js` (the broker) and `dist/tasks.cjs` (what
 * the broker's worker threads run). Hundreds of separate modules would cost a start-up of their own. What only some commands
 * need goes into chunks in `dist/ottla`.
 *
 * The bundles hold all that they need but the codecs, which are native: those are the dependencies of the package. Nothing
 * but esbuild and the packages that are bundled has to be installed for this, so that npm can build a clone of the repository.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'

const folder = dirname(fileURLToPath(import.meta.url))
const packages = join(folder, '..', '..', 'packages')
const manifest = readManifest(folder)

// Bundled CommonJS is loaded by `require`, which an ES module has to make itself.
const banner =
  "import { createRequire as createRequireOfBundle } from 'node:module'\nconst require = createRequireOfBundle(import.meta.url)"

const modules = { format: 'esm', splitting: true, banner: { js: banner } }
// The broker keeps the text of this one, and text can only be run as CommonJS.
const script = { format: 'cjs', outExtension: { '.js': '.cjs' }, define: { 'import.meta.url': 'undefined' } }

// Most of a short command's time goes into parsing. Names stay, so that stack traces can be read.
const compact = { minifyWhitespace: true, lineLimit: 200 }

// A function for `src/cached-script.ts` to call. A module that is imported later is in it, and runs when it is imported.
const cachedScript = {
  ...compact,
  format: 'cjs',
  banner: { js: '(function (module, require, urlOfScript) {' },
  footer: { js: '})' },
  define: { 'import.meta.url': 'urlOfScript' },
  supported: { 'dynamic-import': false },
}

// They share their chunks with the commands, so that the connectors are bundled once.
const connectThreads = {
  'ottla/rest-beside': 'src/rest-beside-main.ts',
  'ottla/connect-task': 'src/connect-task-main.ts',
  'ottla/connect-beside': 'src/connect-beside-main.ts',
  'ottla/console-beside': 'src/console-beside-main.ts',
}

const { bundlePage } = await import(new URL('../../packages/console-page/bundle.mjs', import.meta.url).href)
const page = await bundlePage()
const withPage = { define: { OTTLA_CONSOLE_FILES: JSON.stringify(JSON.stringify(page.files)) } }

const entries = [
  ['ottla', 'src/main.ts', { ...modules, ...compact, ...withPage }, connectThreads],
  ['ottla/quick', 'src/quick-main.ts', cachedScript],
  ['broker/script', 'src/broker-main.ts', cachedScript],
  ['cached-script', 'src/cached-script.ts', script],
  ['tasks', 'src/tasks.ts', script],
]

/** Finds `@ottla/name/entry` by the `source` of its exports, whether or not the workspace is installed. */
const workspaceSources = {
  name: 'workspace sources',
  setup({ onResolve }) {
    onResolve({ filter: /^@ottla\// }, ({ path }) => {
      const [, name, ...entry] = path.split('/')
      const { exports, sideEffects } = readManifest(join(packages, name))
      const { source } = exports[['.', ...entry].join('/')] ?? {}
      if (source === undefined) return { errors: [{ text: `${path} is not among the exports of packages/${name}` }] }
      return { path: join(packages, name, source), sideEffects }
    })
  },
}

const inputs = [...page.inputs]
const outputs = new Map()
for (const [name, source, { define, ...form }, threads] of entries) {
  const { metafile, outputFiles } = await build({
    absWorkingDir: folder,
    entryPoints: { [name]: source, ...threads },
    outdir: 'dist',
    bundle: true,
    chunkNames: `${name}/[name]-[hash]`,
    ...form,
    platform: 'node',
    target: 'node20.19',
    external: Object.keys(manifest.dependencies),
    plugins: [workspaceSources],
    define: { OTTLA_VERSION: JSON.stringify(manifest.version), ...define },
    minifySyntax: true,
    legalComments: 'none',
    sourcemap: true,
    metafile: true,
    write: false,
    logLevel: 'warning',
  })
  for (const { path, contents } of outputFiles) outputs.set(path, contents)
  inputs.push(...Object.keys(metafile.inputs))
}
const bundledFolders = new Set()
for (const input of inputs) {
  const [inPackage] = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input) ?? []
  if (inPackage !== undefined) bundledFolders.add(resolve(folder, inPackage))
}
const licenses = [...bundledFolders].map(licenseOf).sort().join('\n')
outputs.set(join(folder, 'dist', 'third-party-licenses.txt'), Buffer.from(licenses))
replaceFiles(outputs, ['ottla', 'broker'])

/**
 * Commands may start while this runs, as when tests pack the program beside other tests. So a file that is current stays, another is
 * replaced in one step, and the old chunks in these folders go last.
 */
function replaceFiles(files, chunkFolders) {
  for (const [path, contents] of files) {
    if (existsSync(path) && readFileSync(path).equals(contents)) continue
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(`${path}.${process.pid}`, contents)
    renameSync(`${path}.${process.pid}`, path)
  }
  for (const chunks of chunkFolders.map((name) => join(folder, 'dist', name))) {
    const stale = readdirSync(chunks).filter((name) => /\.(js|map)$/.test(name) && !files.has(join(chunks, name)))
    for (const name of stale) rmSync(join(chunks, name), { force: true })
  }
}

/** The licenses of what is bundled want to be handed on with it. */
function licenseOf(path) {
  const { name, version, license } = readManifest(path)
  const file = readdirSync(path).find((entry) => /^licen[cs]e/i.test(entry))
  const text = file === undefined ? '' : readFileSync(join(path, file), 'utf8').trim()
  return `${name} ${version} (${license})\n\n${text}\n\n${'-'.repeat(80)}\n`
}

function readManifest(path) {
  return JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
}
