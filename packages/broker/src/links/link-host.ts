import type { Client } from '@ottla/client'
import { type LinkImage, linkStateOf, type MetadataImage } from '@ottla/metadata'
import { once, type Part } from '@ottla/platform'
import type { Uuid } from '@ottla/protocol'
import type { LinkService } from './control/link-service.ts'
import type { LinkContext } from './link-context.ts'
import type { LinkControl } from './link-contract.ts'

/** Loads the control plane of cluster links. */
export const loadLinkService = once(() => import('./control/link-service.ts'))

/** A broker's entry point to cluster links. It loads their code when the first link or request appears. */
export class LinkHost implements LinkControl {
  readonly #context: () => LinkContext
  #service: LinkService | undefined
  #isRunning = false

  constructor(context: () => LinkContext) {
    this.#context = once(context)
  }

  get part(): Part {
    let unsubscribe = () => {}
    return {
      name: 'cluster links',
      start: async () => {
        const { metadata } = this.#context()
        this.#isRunning = true
        unsubscribe = metadata.onMoved((image) => this.#apply(image))
        this.#apply(metadata.image)
      },
      stop: async () => {
        this.#isRunning = false
        unsubscribe()
        this.#service?.reconcile()
      },
    }
  }

  async service(): Promise<LinkService> {
    const { LinkService } = await loadLinkService()
    this.#service ??= new LinkService(this.#context(), () => this.#isRunning)
    return this.#service
  }

  async openSource(link: LinkImage): Promise<Client> {
    return (await this.service()).openSource(link)
  }

  async reportTopic(topicId: Uuid, state: 'failed' | 'copying', cause: string): Promise<void> {
    return (await this.service()).reportTopic(topicId, state, cause)
  }

  #apply(image: MetadataImage): void {
    if (this.#service !== undefined) this.#service.reconcile()
    else if (linkStateOf(image).links.size > 0) void this.service().then((service) => service.reconcile())
  }
}
