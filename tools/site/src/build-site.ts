import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { runProgram, ToolError } from '@ottla/rig'
import { type Page, readManual } from './manual/manual-pages.ts'
import { listRedirects } from './manual/redirects.ts'
import { CONSTRUCTED_CLASSES, readPublicModules } from './public-modules.ts'
import SearchIndex from './search/search-index.ts'

/** This file marks a directory as the output of an earlier build, which the next build may delete. */
const MARKER = '.ottla-site'
const GENERATORS = join(import.meta.dirname, '../generators')
/** The generators read their input from this directory, and write their output to it. */
const STAGE = join(GENERATORS, 'dist')

/** Builds the site of the repository `root` for the URL path `base`. If that fails, `out` is unchanged. */
export async function buildSite({ root, out, base }: Record<'root' | 'out' | 'base', string>): Promise<void> {
  if (existsSync(out) && readdirSync(out).length > 0 && !existsSync(join(out, MARKER))) {
    throw new ToolError(`${out} has files that are not from an earlier build. Choose another directory with --out.`)
  }
  const { pages, copies, sidebar } = readManual(root)
  await installGenerators()

  rmSync(STAGE, { recursive: true, force: true })
  const fileOf = ({ url }: Page) => url.replace(/html$/, 'md')
  for (const page of pages) write(join(STAGE, 'pages', fileOf(page)), page.content)
  const hrefs = Object.fromEntries(pages.map((page) => [fileOf(page), page.hrefs]))
  const modules = readPublicModules(root).map((module) => {
    if (module.guide === undefined) return module
    const guide = pages.find(({ path }) => path === module.guide)
    if (guide === undefined) throw new ToolError(`${module.guide} is not a page of the manual; fix public-modules.ts.`)
    return { ...module, guide: base + guide.url }
  })
  write(join(STAGE, 'site.json'), JSON.stringify({ root, base, sidebar, hrefs, modules, CONSTRUCTED_CLASSES }))

  await run('Running TypeDoc', process.execPath, ['api-reference.mjs'])
  const symbols = JSON.parse(readFileSync(join(STAGE, 'symbols.json'), 'utf8'))
  const index = SearchIndex.serialize([...pages, ...symbols], base)
  write(join(STAGE, 'search-index.js'), `export default ${JSON.stringify(index)}`)
  write(join(STAGE, 'search-locales.js'), "export default { root: () => import('./search-index.js') }")
  await run('Running VitePress', process.execPath, ['node_modules/vitepress/bin/vitepress.js', 'build'])

  rmSync(out, { recursive: true, force: true })
  write(join(out, MARKER), '')
  cpSync(join(STAGE, 'manual'), out, { recursive: true })
  cpSync(join(STAGE, 'api'), join(out, 'api'), { recursive: true })
  cpSync(join(GENERATORS, 'icon.svg'), join(out, 'assets/icon.svg'))
  for (const { path, url } of copies) cpSync(join(root, path), join(out, url))
  for (const { url, html } of listRedirects(pages)) write(join(out, url), html)
  const documents = pages.filter(({ kind }) => kind === 'markdown')
  for (const { path, content } of documents) write(join(out, path), content)
  write(join(out, 'llms.txt'), listForModels(documents, base))
  rmSync(STAGE, { recursive: true })
}

async function installGenerators(): Promise<void> {
  const lock = readFileSync(join(GENERATORS, 'package-lock.json'), 'utf8')
  const installed = join(GENERATORS, 'node_modules/.installed-lock')
  if (existsSync(installed) && readFileSync(installed, 'utf8') === lock) return
  await run('Installing VitePress and TypeDoc', 'npm', ['ci', '--prefix=.', '--prefer-offline', '--no-audit'])
  write(installed, lock)
}

async function run(activity: string, file: string, args: string[]): Promise<void> {
  console.log(activity)
  const env = { ...process.env, NODE_ENV: 'production' }
  const { code, stdout, stderr } = await runProgram(file, args, { cwd: GENERATORS, env, timeoutMs: 1_200_000 })
  if (code !== 0) throw new ToolError(`${activity} failed with exit code ${code}:\n${stdout}${stderr}`)
}

/** Renders `llms.txt`, which links to the Markdown of every page. A model may skip its section "Optional". */
function listForModels(pages: Page[], base: string): string {
  const sections = { Guides: '', Reference: '', Optional: '' }
  for (const { path, passages } of pages) {
    const isGuide = /^(README|packages|docs\/(?!reference|internals|formats|decisions|moved))/.test(path)
    const section = isGuide ? 'Guides' : path.startsWith('docs/reference/') ? 'Reference' : 'Optional'
    sections[section] += `- [${passages[0]?.title ?? path}](${base}${path})\n`
  }
  const summary = 'Apache Kafka in TypeScript: the broker, a client, Streams, Connect, SQL and a Schema Registry.'
  const lists = Object.entries(sections).map(([title, list]) => `\n## ${title}\n\n${list}`)
  return `# Ottla\n\n> ${summary}\n${lists.join('')}`
}

function write(file: string, content: string): void {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, content)
}
