# Runs a million soak seeds as a Kubernetes Indexed Job. Each pod derives its range from its index.
#   kubectl apply -f docs/internals/soak/kubernetes.yaml
# The image must contain this repository in /work, built with
# `cargo build --profile test -p cli`. Results are written to the persistent volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-soak
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 20
  # Failures are deterministic, so retrying is pointless. The other indexes keep running.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: soak
          image: registry.example/raft-playground:latest
          workingDir: /work
          command: ["sh", "-c"]
          args:
            - |
              first=$((JOB_COMPLETION_INDEX * 10000))
              exec target/debug/cli soak --seeds "$first..$((first + 10000))" \
                > "/out/soak-$JOB_COMPLETION_INDEX.log"
          resources:
            requests: { cpu: "4", memory: 4Gi }
            limits: { cpu: "4", memory: 4Gi }
          volumeMounts:
            - name: out
              mountPath: /out
      volumes:
        - name: out
          persistentVolumeClaim:
            claimName: raft-soak
