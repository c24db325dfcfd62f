import { pushAll } from '@ottla/platform'
import { subtopologiesOf } from './subtopologies.ts'
import type { TopologyNode } from './topology-node.ts'
import type { TopologyParts } from './topology-parts.ts'

const shapes = { step: ['(', ')'], topic: ['[[', ']]'], store: ['[(', ')]'] } as const

/** Renders a topology as a Mermaid flowchart, with a box for each subtopology and the topics and stores outside. */
export function toMermaid(topology: TopologyParts): string {
  const ids = new Map<string, string>()
  // The first mention of a shape declares it.
  const shape = (kind: keyof typeof shapes, name: string): string => {
    const known = ids.get(`${kind} ${name}`)
    if (known !== undefined) return known
    const id = `${kind}${ids.size}`
    ids.set(`${kind} ${name}`, id)
    const [open, close] = shapes[kind]
    return `${id}${open}"${escapeLabel(name)}"${close}`
  }
  const lines: string[] = []
  for (const { id, nodes, isGlobal } of subtopologiesOf(topology)) {
    lines.push(`subgraph sub${id}["Sub-topology ${id}${isGlobal ? ' (global)' : ''}"]`)
    pushAll(lines, [...nodes.map(({ name }) => `  ${shape('step', name)}`), 'end'])
  }
  for (const node of topology.nodes.values()) {
    const step = shape('step', node.name)
    const topics = topicsOf(node).map((topic) => shape('topic', topic))
    const inputs = node.kind === 'source' ? topics : node.parents.map((parent) => shape('step', parent))
    pushAll(
      lines,
      inputs.map((input) => `${input} --> ${step}`),
    )
    if (node.kind === 'sink') lines.push(`${step} --> ${topics[0]}`)
  }
  for (const [store, { users }] of topology.stores) {
    for (const user of users) lines.push(`${shape('step', user)} -.- ${shape('store', store)}`)
  }
  return `flowchart TD\n${lines.map((line) => `  ${line}\n`).join('')}`
}

function topicsOf(node: TopologyNode): readonly string[] {
  if (node.kind === 'processor') return []
  if (node.kind === 'source') return node.topics instanceof RegExp ? [String(node.topics)] : node.topics
  return [typeof node.topic === 'string' ? node.topic : `topics chosen by ${node.name}`]
}

/** Escapes a label, because Mermaid would interpret quotes, HTML and Markdown in it. */
function escapeLabel(text: string): string {
  return text.replace(/[^\p{L}\p{N} .-]/gu, (character) => `#${character.codePointAt(0)};`)
}
