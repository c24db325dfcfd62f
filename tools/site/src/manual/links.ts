import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { MarkdownLink } from './markdown.ts'

/** A file or directory of the repository that is part of the site. */
export interface Target {
  path: string
  url: string
  /** A `source` is a text file that gets a page. A `copy` is an image or another file that is published unchanged. */
  kind: 'markdown' | 'directory' | 'source' | 'copy'
}

const MAX_SOURCE_BYTES = 256 * 1024

/** Turns links between repository files into links between pages. It collects the linked files and the broken links. */
export class Links {
  /** Everything that the site contains so far, by path. An iteration also visits the targets that are added during it. */
  readonly targets = new Map<string, Target>()
  readonly #root: string
  readonly #anchors = new Map<string, Set<string>>()
  readonly #anchorLinks: { path: string; anchor: string; problem: string }[] = []
  readonly #problems: string[] = []

  constructor(root: string) {
    this.#root = root
  }

  /** Adds an existing file or directory to the site. As on a git host, a directory with a README shows that README. */
  add(path: string): Target {
    const known = this.targets.get(path)
    if (known !== undefined) return known
    const file = join(this.#root, path)
    const isDirectory = statSync(file).isDirectory()
    if (isDirectory && existsSync(join(file, 'README.md'))) return this.add(posix.join(path, 'README.md'))
    // Many web servers hide files and directories whose names start with a dot.
    const visible = path.replace(/(^|\/)\./g, '$1dot-')
    let target: Target
    if (isDirectory) target = { path, kind: 'directory', url: `${visible}/index.html` }
    else if (path.endsWith('.md') && !path.startsWith('.')) {
      target = {
        path,
        kind: 'markdown',
        url: visible.replace(/(^|\/)README\.md$/, '$1index.md').replace(/md$/, 'html'),
      }
    } else if (isSource(file)) target = { path, kind: 'source', url: `source/${visible}.html` }
    else target = { path, kind: 'copy', url: visible }
    this.targets.set(path, target)
    return target
  }

  /** Returns the address that a link has on its page. */
  resolve(origin: Target, { href, line, isImage }: MarkdownLink): string {
    const describe = (reason: string) => `${origin.path}:${line}: ${href} ${reason}`
    if (isExternal(href)) {
      if (isImage) this.#problems.push(describe('is an image on another host; add it to the repository'))
      return href
    }
    const target = this.find(origin.path, href)
    if (target === undefined) {
      this.#problems.push(describe('does not exist in the repository'))
      return href
    }
    const anchor = href.split('#')[1]
    if (!anchor) return linkTo(origin.url, target.url)
    const problem = describe(`names an anchor that ${target.path} does not have`)
    this.#anchorLinks.push({ path: target.path, anchor: decode(anchor), problem })
    return target.url === origin.url ? `#${anchor}` : linkTo(origin.url, `${target.url}#${anchor}`)
  }

  /** Returns the target of a link in the file `from`, or `undefined` if it is not in the repository. */
  find(from: string, href: string): Target | undefined {
    if (isExternal(href)) return undefined
    const relative = decode(href.replace(/[?#].*/, ''))
    if (relative === '') return this.add(from)
    const path = posix.join(relative.startsWith('/') ? '.' : posix.dirname(from), relative).replace(/\/$/, '')
    return this.targets.has(path) || this.#exists(path) ? this.add(path) : undefined
  }

  setAnchors(path: string, anchors: string[]): void {
    this.#anchors.set(path, new Set(anchors))
  }

  /** Lists the broken links. The result is complete only after the anchors of all pages have been set. */
  findProblems(): string[] {
    const missing = this.#anchorLinks.filter(({ path, anchor }) => !this.#anchors.get(path)?.has(anchor))
    return [...this.#problems, ...missing.map(({ problem }) => problem)]
  }

  /** Compares each name with its directory's entries, because macOS would accept a link in the wrong case. */
  #exists(path: string): boolean {
    if (path === '.') return true
    const directory = join(this.#root, posix.dirname(path))
    const isListed = () => statSync(directory).isDirectory() && readdirSync(directory).includes(posix.basename(path))
    return this.#exists(posix.dirname(path)) && isListed()
  }
}

/** Whether a file is text that is small enough to be shown as a page. */
export function isSource(file: string): boolean {
  return !file.endsWith('.svg') && statSync(file).size <= MAX_SOURCE_BYTES && !readFileSync(file).includes(0)
}

function linkTo(fromUrl: string, toUrl: string): string {
  return posix.relative(`/${posix.dirname(fromUrl)}`, `/${toUrl}`)
}

function isExternal(href: string): boolean {
  return /^([a-z][a-z\d+.-]*:|\/\/)/i.test(href)
}

/** Decodes percent escapes. Bytes that are not UTF-8 become replacement characters, so the link is reported as broken. */
function decode(value: string): string {
  return value.replace(/(%[\da-f]{2})+/gi, (escapes) => Buffer.from(escapes.replaceAll('%', ''), 'hex').toString())
}
