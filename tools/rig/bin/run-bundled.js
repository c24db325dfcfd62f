/**
 * Runs a TypeScript tool on a Node version without type stripping.
 *
 * The tool and the workspace packages that it imports are bundled into one file in the tool's dist/. The bundle is
 * rebuilt only if an input is newer. npm packages stay external and are imported by absolute path, because the tool may
 * be unable to resolve the dependencies of a bundled package.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path'
import { pathToFileURL } from 'node:url'

const DAY_MS = 24 * 3_600_000

/**
 * @param {string} toolFolder the folder that holds the tool's src/
 * @param {string} entry the module to run, relative to that folder; it must export `main(argv): Promise<number>`
 * @param {{ splits?: boolean }} options `splits` puts lazily imported modules into chunks, so a command loads only its own code
 */
export async function runBundled(toolFolder, entry, { splits = false } = {}) {
  const bundle = join(toolFolder, 'dist', `${entry.replace(/^src\//, '').replace(/\.ts$/, '')}.bundle.js`)
  const list = `${bundle}.inputs.json`
  // The test runner builds some tools before its tests start.
  const isBuilt = process.env.OTTLA_TEST_BUILT?.split(delimiter).includes(toolFolder)
  if (!isBuilt && isStale(bundle, list)) await makeBundle(toolFolder, entry, bundle, list, splits)
  process.setSourceMapsEnabled(true)
  const { main } = await import(pathToFileURL(bundle).href)
  try {
    process.exitCode = await main(process.argv.slice(2))
  } catch (error) {
    // Print errors that the user can fix without a stack trace.
    if (error?.name !== 'ToolError') throw error
    process.stderr.write(`${error.message}\n`)
    process.exitCode = 2
  }
}

function isStale(bundle, list) {
  const made = statSync(bundle, { throwIfNoEntry: false })?.mtimeMs
  if (made === undefined || modifiedAt(list) === undefined) return true
  const inputs = JSON.parse(readFileSync(list, 'utf8'))
  // The build cache can restore a bundle from another checkout, whose inputs say nothing about the files here.
  if (!inputs.includes(import.meta.filename)) return true
  return inputs.some((file) => (modifiedAt(file) ?? Number.POSITIVE_INFINITY) > made)
}

/** A file that is moved back from a backup has an old modification time, but a new change time. */
function modifiedAt(file) {
  return statSync(file, { throwIfNoEntry: false })?.ctimeMs
}

async function makeBundle(toolFolder, entry, bundle, list, splits) {
  const started = new Date()
  const esbuild = await import('esbuild').catch((cause) => {
    throw new Error('esbuild is not installed: run `npm test` or `pnpm install` in this workspace first', { cause })
  })
  const result = await esbuild.build({
    entryPoints: { [basename(bundle, '.js')]: join(toolFolder, entry) },
    outdir: dirname(bundle),
    splitting: splits,
    chunkNames: 'chunks/[name]-[hash]',
    absWorkingDir: toolFolder,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    conditions: ['source'],
    sourcemap: 'inline',
    // Node parses the map at every start, and stack traces do not need the sources.
    sourcesContent: false,
    metafile: true,
    write: false,
    logLevel: 'warning',
    plugins: [outsidePackages, modulesKnowTheirPlace],
  })
  const inputs = Object.keys(result.metafile.inputs).map((file) => (isAbsolute(file) ? file : join(toolFolder, file)))
  inputs.push(import.meta.filename)
  const chunks = join(dirname(bundle), 'chunks')
  mkdirSync(splits ? chunks : dirname(bundle), { recursive: true })
  for (const { path, contents } of result.outputFiles) if (path !== bundle) replaceFile(path, contents)
  // A run that started before this build may still need its chunks.
  for (const name of splits ? readdirSync(chunks) : []) {
    if (modifiedAt(join(chunks, name)) < Date.now() - DAY_MS) rmSync(join(chunks, name), { force: true })
  }
  // The test runner learns the sources of each output from this file.
  replaceFile(join(toolFolder, 'dist', 'metafiles.json'), JSON.stringify([result.metafile]))
  replaceFile(list, JSON.stringify(inputs))
  replaceFile(bundle, result.outputFiles.find(({ path }) => path === bundle).contents)
  // A source that was saved during the build must count as newer.
  utimesSync(bundle, started, started)
}

/** Replaces a file atomically, because another run of the tool may be reading it. */
function replaceFile(path, contents) {
  writeFileSync(`${path}.${process.pid}`, contents)
  renameSync(`${path}.${process.pid}`, path)
}

const outsidePackages = {
  name: 'packages from npm stay outside',
  setup(build) {
    build.onResolve({ filter: /^[^./]/ }, async (args) => {
      if (args.pluginData === 'resolving' || args.kind === 'entry-point') return undefined
      if (args.path.startsWith('node:') || args.path.startsWith('@ottla/')) return undefined
      const found = await build.resolve(args.path, {
        kind: args.kind,
        resolveDir: args.resolveDir,
        importer: args.importer,
        pluginData: 'resolving',
      })
      if (found.errors.length > 0) return { errors: found.errors }
      return { path: isAbsolute(found.path) ? pathToFileURL(found.path).href : found.path, external: true }
    })
  },
}

// Preserves `import.meta` paths, so that bundled modules still find their files and native addons.
const modulesKnowTheirPlace = {
  name: 'modules know their place',
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, 'utf8')
      if (!source.includes('import.meta.')) return undefined
      const contents = source
        .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
      return { contents, loader: 'ts' }
    })
  },
}
