# The defaults: three nodes that are brokers and controllers.
image: { repository: ottla }
