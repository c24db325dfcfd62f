import { join, resolve } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { Command, InvalidArgumentError } from 'commander'
import { buildSite } from './build-site.ts'
import { readManual } from './manual/manual-pages.ts'
import { serveSite } from './serve-site.ts'

export async function main(argv: string[]): Promise<number> {
  const root = workspaceFolder()
  const options = new Command('pnpm site')
    .description('Builds the documentation site. Fails if a link or an anchor is broken.')
    .option('--out <directory>', 'the output directory; an earlier site in it is replaced', join(root, 'site'))
    .option('--base <path>', 'the URL path under which the site will be published', parseBase, '/')
    .option('--check', 'only check the links, which needs no generator')
    .option('--serve', 'serve the site on 127.0.0.1 after building it')
    .option('--port <port>', 'the port for --serve; 0 picks a free one', parsePort, 4000)
    .parse(argv, { from: 'user' })
    .opts<{ out: string; base: string; check?: true; serve?: true; port: number }>()

  if (options.check) {
    console.log(`The links of ${readManual(root).pages.length} pages are valid.`)
    return 0
  }
  const out = resolve(options.out)
  await buildSite({ root, out, base: options.base })
  console.log(`Wrote the site to ${out}`)
  if (options.serve)
    console.log(`Serving on ${(await serveSite(out, options.port, options.base)).url} until you press Ctrl-C.`)
  return 0
}

function parseBase(value: string): string {
  if (!/^(\/[\w~-][\w.~-]*)*\/?$/.test(value)) throw new InvalidArgumentError('Use a path such as /ottla/.')
  return value.replace(/\/?$/, '/')
}

function parsePort(value: string): number {
  if (!/^\d+$/.test(value) || Number(value) > 65535) throw new InvalidArgumentError('Use an integer from 0 to 65535.')
  return Number(value)
}
