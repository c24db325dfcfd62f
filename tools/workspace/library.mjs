/**
 * Makes what is published of a library, in its folder: its `prepack` runs this. Out of the same sources come
 *
 *   dist/esm   ES modules: one file for each entry; what entries share or load late has files of its own
 *   dist/cjs   the same files as CommonJS, for jest, bundlers and old versions of TypeScript
 *
 * each with its types. Node takes the ES modules for `import` and `require` alike (`module-sync` in the exports), so that
 * each class is there once. .pnpmfile.cjs writes what package.json says of these files.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, posix } from 'node:path'
import { build, transform } from 'esbuild'
import { root, run } from './workspace.mjs'

const folder = process.cwd()
const dist = join(folder, 'dist')
const MODULE_URL = "const moduleUrl = require('node:url').pathToFileURL(__filename).href;"
const { exports, devDependencies = {} } = readManifest(folder)
const entries = Object.values(exports).filter((entry) => entry.source !== undefined)

/**
 * The client and the packages below it have java-compat as a development dependency, and get a copy of the functions that they
 * use. As a dependency it would add all formats and re2js to every installation of the client.
 */
const JAVA_COMPAT = '@ottla/java-compat'
const javaCompatFolder = join(root, 'packages', 'java-compat')

const typesCode = await run(join(root, 'node_modules', '.bin', 'tsc'), ['-b', folder])
if (typesCode !== 0) process.exit(typesCode)
for (const format of ['esm', 'cjs']) rmSync(join(dist, format), { recursive: true, force: true })

/** Node takes about a millisecond for each module, and a test runner loads them again for each test file. */
const fewerModules = {
  name: 'fewer-modules',
  setup({ onResolve }) {
    // The table of APIs imports each message late, which would make a file of each. Broker and client load all of them anyway.
    onResolve({ filter: /^\.\/messages\/\d+-/ }, ({ kind, resolveDir }) =>
      kind === 'dynamic-import' ? { path: join(resolveDir, 'messages/index.ts') } : undefined,
    )
    onResolve({ filter: /^@ottla\/java-compat/ }, ({ path }) => {
      const entry = inlinedEntry(path)
      return entry && { path: join(javaCompatFolder, entry.source), sideEffects: false }
    })
    // It has a hundred modules, most of them translations. The few functions that settings use are copied in.
    onResolve({ filter: /^zod\/mini$/ }, ({ importer }) => {
      const zod = dirname(createRequire(importer).resolve('zod/package.json'))
      // pnpm leaves our own LICENSE out of a package that has a file with that word in its name.
      for (const format of ['esm', 'cjs'])
        write(join(dist, format, 'zod-notice.txt'), readFileSync(join(zod, 'LICENSE')))
      return { path: join(zod, 'mini/index.js'), sideEffects: false }
    })
  },
}

const { outputFiles } = await build({
  absWorkingDir: folder,
  entryPoints: Object.fromEntries(entries.map(({ source, default: output }) => [inDist(output, '.js'), source])),
  outdir: join(dist, 'esm'),
  bundle: true,
  splitting: true,
  chunkNames: 'shared/[name]-[hash]',
  platform: 'node',
  target: 'node20.19',
  format: 'esm',
  packages: 'external',
  plugins: [fewerModules],
  legalComments: 'none',
  logLevel: 'warning',
  write: false,
})
for (const { path, text } of outputFiles) {
  write(path, text)
  write(path.replace(join(dist, 'esm'), join(dist, 'cjs')), await toCommonJs(text))
}
for (const { types } of entries) copyTypes(inDist(types, '.d.ts'))
// The package as a whole consists of ES modules.
write(join(dist, 'cjs', 'package.json'), '{ "type": "commonjs" }\n')

function readManifest(packageFolder) {
  return JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8'))
}

/** The entry of java-compat that an import refers to, if this package gets a copy of it. */
function inlinedEntry(specifier) {
  if (!(JAVA_COMPAT in devDependencies)) return undefined
  return readManifest(javaCompatFolder).exports[`.${specifier.slice(JAVA_COMPAT.length)}`]
}

/** `./dist/record/index.js` as `record/index`. */
function inDist(path, extension) {
  return path.slice('./dist/'.length, -extension.length)
}

/** Fails on a top-level `await`, which would also keep `require` from loading the ES modules. */
async function toCommonJs(text) {
  const { code } = await transform(text, {
    // A name that says that imports are those of Node, where the default of a CommonJS module is all of it.
    sourcefile: 'module.mjs',
    format: 'cjs',
    platform: 'node',
    target: 'node20.19',
    // jest cannot do `import()` without a flag.
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'moduleUrl' },
    banner: text.includes('import.meta.url') ? MODULE_URL : '',
  })
  return code
}

/** The types of a module and of all that they refer to, for both formats. */
function copyTypes(name) {
  const target = join(dist, 'esm', `${name}.d.ts`)
  if (existsSync(target)) return
  const [, inlined] = /^java-compat[/\\](.*)/.exec(name) ?? []
  const source = inlined === undefined ? join(dist, name) : join(javaCompatFolder, 'dist', inlined)
  const text = readFileSync(`${source}.d.ts`, 'utf8')
  const imported = []
  const published = text
    .replace(/^\/\/# sourceMappingURL=.*\n?/m, '')
    .replace(/(?<=(?:\bfrom |\bimport\()['"])@ottla\/java-compat[^'"]*/g, (specifier) => {
      const entry = inlinedEntry(specifier)
      return entry
        ? `./${posix.relative(posix.dirname(name), `java-compat/${inDist(entry.types, '.d.ts')}`)}.ts`
        : specifier
    })
    .replace(/(\bfrom |\bimport\()(['"])(\.[^'"]+)\.ts\2/g, (_whole, before, quote, path) => {
      imported.push(join(dirname(name), path))
      return `${before}${quote}${path}.js${quote}`
    })
  write(target, published)
  write(join(dist, 'cjs', `${name}.d.ts`), published)
  for (const one of imported) copyTypes(one)
}

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
