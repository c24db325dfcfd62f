import { sinkExample } from './sink-example.ts'
import { sourceExample } from './source-example.ts'
import { transformExample } from './transform-example.ts'

export type ConnectorKind = 'sink' | 'source' | 'transform'

const examples = { sink: sinkExample, source: sourceExample, transform: transformExample }

const PACKAGE_NAME = /^(?:@[a-z\d][a-z\d._-]*\/)?([a-z][a-z\d._-]{0,99})$/
/**
 * The generated build script. It defines `require`, which bundled CommonJS packages such as many database drivers need.
 */
const BUILD_SCRIPT = `// Bundles the connector, so that the published package has no dependencies.
import { build } from 'esbuild'

await build({
  entryPoints: ['src/index.ts'],
  outfile: 'dist/index.js',
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  // A package with native code cannot be bundled. List it here and under "dependencies".
  external: [],
  banner: { js: "import { createRequire as makeRequire } from 'node:module'; const require = makeRequire(import.meta.url);" },
})
`

/**
 * Returns the files of a new connector package by path, and a name for its directory. Throws a RangeError for an
 * invalid package name.
 */
export function connectorProject(
  packageName: string,
  kind: ConnectorKind,
): { folder: string; files: Record<string, string> } {
  const [, folder] = PACKAGE_NAME.exec(packageName) ?? []
  if (folder === undefined)
    throw new RangeError(`${JSON.stringify(packageName)} is not a valid package name, such as my-sink or @team/my-sink`)
  const className = folder.replace(/(?:^|[._-]+)([a-z\d]?)/g, (_match, letter: string) => letter.toUpperCase())
  const { source, test, settings } = examples[kind](className)
  const converters = ['key', 'value'].map((part) => `${part}.converter=StringConverter`)
  const compilerOptions = {
    module: 'nodenext',
    target: 'es2025',
    strict: true,
    skipLibCheck: true,
    types: ['node'],
    rootDir: 'src',
    outDir: 'build',
  }
  return {
    folder,
    files: {
      'package.json': json(manifestOf(packageName, kind)),
      'tsconfig.json': json({ compilerOptions, include: ['src'] }),
      'build.mjs': BUILD_SCRIPT,
      'src/index.ts': source,
      'src/index.test.ts': test,
      'connector.properties': [
        `name=${folder}`,
        `connector.class=${kind === 'transform' ? 'FileStreamSink' : className}`,
        'defaults=safe-v2',
        ...settings,
        ...converters,
        '',
      ].join('\n'),
      'worker.properties': 'plugin.path=src\noffset.storage.file.filename=offsets.json\n',
      '.gitignore': 'node_modules/\nbuild/\ndist/\noffsets.json\n',
      'README.md': `# ${packageName}

A ${kind} for Ottla's Connect worker. Install it into a directory on the worker's \`plugin.path\`, and restart the worker:

\`\`\`sh
npm install --prefix FOLDER ${packageName}
\`\`\`

\`connector.properties\` shows its settings.
`,
    },
  }
}

function manifestOf(name: string, kind: ConnectorKind) {
  return {
    name,
    version: '0.1.0',
    description: `A ${kind} for Ottla's Connect worker`,
    keywords: ['ottla-connect-plugin'],
    type: 'module',
    exports: './dist/index.js',
    files: ['dist', 'connector.properties'],
    engines: { node: '>=26.0.0' },
    scripts: {
      build: 'node build.mjs',
      test: 'tsc && node --test build/index.test.js',
      prepack: 'npm test && npm run build',
    },
    devDependencies: { '@types/node': '^26.6.0', esbuild: '^0.28.2', typescript: '^7.1.2', zod: '^4.7.4' },
  }
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`
}
