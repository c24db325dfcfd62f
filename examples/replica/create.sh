ottla sync create shop --defaults safe-v2 --from "$SOURCE_URL" --to "$TARGET_URL"
