ottla sync create shop --from "$SOURCE_URL" --to "$TARGET_URL"
