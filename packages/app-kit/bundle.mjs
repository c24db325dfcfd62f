/**
 * Bundles an app, because loading hundreds of separate modules would slow down every start.
 *
 * The bundles contain everything except native packages, which are the app's `dependencies`. Building needs only
 * esbuild and the bundled packages, not an installed workspace, so that npm can build a clone of the repository.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'

const root = fileURLToPath(new URL('../..', import.meta.url))
const PAGE_BUNDLER = new URL('../console-page/bundle.mjs', import.meta.url)

// esbuild is a Go program, which by default spends a quarter of a build on garbage collection.
process.env.GOGC ??= '400'
// Near this limit it collects all the time, so only a small machine should reach it. Three apps are bundled at once.
const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY)
process.env.GOMEMLIMIT ??= `${Math.max(1200, Math.floor(memoryBytes / 4 / 2 ** 20))}MiB`

// Bundled CommonJS code calls `require`, which an ES module must create itself.
const banner =
  "import { createRequire as createRequireOfBundle } from 'node:module'\nconst require = createRequireOfBundle(import.meta.url)"

// A short command spends most of its time parsing, so whitespace is removed. Identifiers are kept for readable stack
// traces.
const compact = { minifyWhitespace: true, lineLimit: 200 }

const formats = {
  // Code that is imported lazily goes into chunks, which all entry points of the bundle share.
  modules: { ...compact, format: 'esm', splitting: true, banner: { js: banner } },
  // The bundle format for files that are loaded with `require`, or whose source the broker keeps in memory.
  script: { format: 'cjs', outExtension: { '.js': '.cjs' }, define: { 'import.meta.url': 'undefined' } },
  // Wraps the bundle in a function for `src/cached-script.ts` to call. Lazily imported modules are included, but run
  // only when imported.
  cachedScript: {
    ...compact,
    format: 'cjs',
    banner: { js: '(function (module, require, urlOfScript) {' },
    footer: { js: '})' },
    define: { 'import.meta.url': 'urlOfScript' },
    supported: { 'dynamic-import': false },
  },
}

/** The bundles that a broker needs in addition to its own script. */
export const brokerSupport = [
  { format: 'script', entries: { 'cached-script': join(root, 'packages/app-kit/src/cached-script.ts') } },
  {
    format: 'script',
    entries: {
      tasks: join(root, 'apps/broker/src/tasks.ts'),
      'network-thread': join(root, 'apps/broker/src/network-thread-main.ts'),
    },
  },
  { format: 'script', entries: { 's3-sdk': join(root, 'packages/tiered-storage/src/thread/s3-thread.ts') } },
]

/** A cached script is read and checksummed at every start, so the large AWS SDK stays in its own file of `brokerSupport`. */
const separateS3Sdk = {
  name: 'separate S3 SDK',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/s3-sdk\.ts$/ }, () => ({ path: '../s3-sdk.cjs', external: true })),
}

/**
 * Writes the bundles of the app in `folderUrl` to its `dist`, with the licenses of the bundled packages.
 *
 * Each bundle has a `format` and `entries`, which map output paths to sources. `chunks` names the directory for chunks.
 * `withConsolePage` embeds the console's web page.
 */
export async function bundleApp(folderUrl, bundles) {
  const folder = fileURLToPath(folderUrl)
  const manifest = readManifest(folder)
  const alias = findWorkspaceSources()
  const inputs = []
  const outputs = new Map()
  const metafiles = []
  const buildBundle = async ({ format, entries, chunks = 'app', withConsolePage }) => {
    // @boundaries-ignore Imported by relative path, because npm builds a git clone in which the workspace is not installed.
    const page = withConsolePage ? await (await import(PAGE_BUNDLER.href)).bundlePage() : undefined
    const { define, ...form } = formats[format]
    const { metafile, outputFiles } = await build({
      absWorkingDir: folder,
      entryPoints: entries,
      outdir: 'dist',
      bundle: true,
      chunkNames: `${chunks}/[name]-[hash]`,
      ...form,
      platform: 'node',
      target: 'node26',
      // The MongoDB driver loads the last two only for logins that need them, if the operator has installed them.
      external: [...Object.keys(manifest.dependencies), 'kerberos', '@aws-sdk/credential-providers'],
      alias,
      plugins: format === 'cachedScript' ? [separateS3Sdk] : [],
      define: {
        OTTLA_VERSION: JSON.stringify(manifest.version),
        ...(page && { OTTLA_CONSOLE_FILES: JSON.stringify(JSON.stringify(page.files)) }),
        ...define,
      },
      minifySyntax: true,
      legalComments: 'none',
      metafile: true,
      write: false,
      logLevel: 'warning',
    })
    for (const { path, contents } of outputFiles) outputs.set(path, contents)
    metafiles.push(summarize(metafile, page?.inputs ?? []))
    inputs.push(
      ...Object.values(metafile.outputs).flatMap((output) => Object.keys(output.inputs)),
      ...(page?.inputs ?? []),
    )
  }
  await Promise.all(bundles.map(buildBundle))
  outputs.set(join(folder, 'dist', 'third-party-licenses.txt'), Buffer.from(collectLicenses(folder, inputs)))
  outputs.set(join(folder, 'dist', 'metafiles.json'), Buffer.from(JSON.stringify(metafiles)))
  replaceFiles(outputs, join(folder, 'dist'))
}

/**
 * Returns the part of a metafile from which the test runner learns the sources of each output. Any output may contain the
 * `embedded` files.
 */
function summarize(metafile, embedded) {
  const keepOwn = (entries) => Object.fromEntries(entries.filter(([path]) => !path.includes('node_modules/')))
  const outputs = Object.entries(metafile.outputs).map(([name, { entryPoint, inputs }]) => [
    name,
    { entryPoint, inputs: keepOwn([...Object.keys(inputs), ...embedded].map((path) => [path, {}])) },
  ])
  return { inputs: keepOwn(Object.entries(metafile.inputs)), outputs: Object.fromEntries(outputs) }
}

/** Returns the licenses of the third-party packages among esbuild's inputs, which are relative to `folder`. */
export function collectLicenses(folder, inputs) {
  const bundledFolders = new Set()
  for (const input of inputs) {
    const [inPackage] = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input) ?? []
    if (inPackage !== undefined) bundledFolders.add(resolve(folder, inPackage))
  }
  return [...bundledFolders].map(licenseOf).sort().join('\n')
}

/** Maps each export of the workspace's packages to its source file, so that the workspace need not be installed. */
function findWorkspaceSources() {
  const folders = ['packages', 'apps']
    .flatMap((group) => readdirSync(join(root, group)).map((name) => join(root, group, name)))
    .filter((folder) => existsSync(join(folder, 'package.json')))
  const sources = {}
  for (const folder of folders) {
    const { name, exports = {} } = readManifest(folder)
    for (const [entry, { source }] of Object.entries(exports)) {
      if (source !== undefined) sources[name + entry.slice(1)] = join(folder, source)
    }
  }
  return sources
}

/**
 * Writes the output files safely while commands may be starting from them, as happens in parallel tests. Unchanged
 * files are left alone, changed files are replaced atomically, and stale chunks are removed last.
 */
function replaceFiles(files, dist) {
  // The files directly in `dist` come last, so that a command that finds its entry point also finds the chunks.
  const rank = ([path]) => Number(dirname(path) === dist)
  for (const [path, contents] of [...files].sort((left, right) => rank(left) - rank(right))) {
    if (existsSync(path) && readFileSync(path).equals(contents)) continue
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(`${path}.${process.pid}`, contents)
    renameSync(`${path}.${process.pid}`, path)
  }
  // Stale files are removed only from the chunk directories, because `dist` itself also holds the output of tsc.
  for (const chunks of new Set([...files.keys()].map(dirname).filter((folder) => folder !== dist))) {
    const stale = readdirSync(chunks).filter((name) => /\.(js|map)$/.test(name) && !files.has(join(chunks, name)))
    for (const name of stale) rmSync(join(chunks, name), { force: true })
  }
}

/** Returns a bundled package's license text, which must be distributed with the bundle. */
function licenseOf(path) {
  const { name, version, license } = readManifest(path)
  const file = readdirSync(path).find((entry) => /^licen[cs]e/i.test(entry))
  const files = file === undefined ? substituteLicenses(name, license) : [join(path, file)]
  const text = files.map((each) => readFileSync(each, 'utf8').trim()).join('\n\n')
  return `${name} ${version} (${license})\n\n${text}\n\n${'-'.repeat(80)}\n`
}

/** Returns the license files for a package that ships none. */
function substituteLicenses(name, license = '') {
  const own = fileURLToPath(new URL(`licenses/${name.replace('/', '+')}.txt`, import.meta.url))
  const files = [...(license.includes('Apache-2.0') ? [join(root, 'LICENSE')] : []), ...(existsSync(own) ? [own] : [])]
  if (files.length === 0) throw new Error(`the bundled package ${name} has no license text; add it as ${own}`)
  return files
}

function readManifest(path) {
  return JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
}
