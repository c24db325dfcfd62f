import type { BrokerConfig } from '@ottla/broker-config'
import type { MetadataImage } from '@ottla/metadata'

/**
 * Returns a getter for a value that depends only on the broker config and the metadata image. Both are immutable, so
 * the value is derived again only when one of them is replaced. Coordinators read such values many times per request.
 */
export function deriveOnce<Value>(
  currentConfig: () => BrokerConfig,
  currentImage: () => MetadataImage,
  derive: (config: BrokerConfig, image: MetadataImage) => Value,
): () => Value {
  // Weak keys let an outdated image be collected while the coordinator is idle.
  const byImage = new WeakMap<MetadataImage, { readonly config: BrokerConfig; readonly value: Value }>()
  return () => {
    const config = currentConfig()
    const image = currentImage()
    const known = byImage.get(image)
    if (known?.config === config) return known.value
    const value = derive(config, image)
    byImage.set(image, { config, value })
    return value
  }
}
